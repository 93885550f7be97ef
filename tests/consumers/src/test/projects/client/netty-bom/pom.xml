<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>client-netty-bom</artifactId>
  <version>1</version>
  {{docs/develop/packaging.md#Netty versions xml}}
  <dependencies>
    <dependency>
      <groupId>io.raftlock</groupId>
      <artifactId>raft-lock-client</artifactId>
      <version>{{revision}}</version>
    </dependency>
  </dependencies>
</project>

<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>bom</artifactId>
  <version>1</version>
  {{docs/develop/client.md#Using the BOM xml}}
  <dependencies>
    <dependency>
      <groupId>io.raftlock</groupId>
      <artifactId>raft-lock-test</artifactId>
    </dependency>
  </dependencies>
</project>

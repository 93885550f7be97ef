<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>embedded</artifactId>
  <version>1</version>
  <dependencies>
    {{docs/develop/embedded.md xml}}
    <!-- The program's own, which the node must neither use nor hide. -->
    <dependency>
      <groupId>com.lmax</groupId>
      <artifactId>disruptor</artifactId>
      <version>3.4.4</version>
    </dependency>
  </dependencies>
</project>

<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>embedded</artifactId>
  <version>1</version>
  <dependencies>
    {{docs/embedded.md xml}}
  </dependencies>
</project>

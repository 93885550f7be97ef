<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>client</artifactId>
  <version>1</version>
  <dependencies>
    {{docs/develop/client.md xml}}
  </dependencies>
</project>

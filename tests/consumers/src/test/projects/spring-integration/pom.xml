<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>spring-integration</artifactId>
  <version>1</version>
  <dependencies>
    {{docs/integrations/spring-integration.md xml}}
  </dependencies>
</project>

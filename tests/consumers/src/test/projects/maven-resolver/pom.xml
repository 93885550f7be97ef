<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>maven-resolver</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
</project>

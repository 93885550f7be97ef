<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftlock</groupId>
    <artifactId>raft-lock</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raft-lock-redisson</artifactId>
  <name>raft-lock-redisson</name>
  <description>Moves the locks of a Redisson client to raft-lock. Its tests are in tests/migration.</description>
  <properties>
    <module.name>io.raftlock.redisson</module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.raftlock</groupId>
      <artifactId>raft-lock-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Applications bring their own version. -->
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>${redisson.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.roster</groupId>
    <artifactId>roster</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>registry-client</artifactId>
  <name>Roster client</name>
  <description>The dependencies of a program that calls a cluster. RosterClient itself is in registry-net.</description>

  <properties>
    <roster.module>io.roster.client</roster.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-net</artifactId>
    </dependency>
  </dependencies>
</project>

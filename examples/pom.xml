<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Builds Roster and the first tutorial's example in one command. No example depends on this file. -->
  <groupId>com.example</groupId>
  <artifactId>roster-and-greeter</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>..</module>
    <module>greeter</module>
  </modules>
</project>

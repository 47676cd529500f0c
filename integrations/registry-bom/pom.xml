<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: a project that imports this file would also get the parent's versions of JUnit, Logback and others. -->
  <groupId>io.roster</groupId>
  <artifactId>registry-bom</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Roster BOM</name>
  <description>The versions of Roster's artifacts, for import in dependencyManagement</description>

  <properties>
    <!-- As in the root POM. -->
    <revision>0.1.0-SNAPSHOT</revision>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-app</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-net</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-sql</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Lets commands such as spotless:apply run on the whole project. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- As in the root POM. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.7.3</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

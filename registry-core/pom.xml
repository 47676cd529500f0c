<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.roster</groupId>
    <artifactId>roster</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>registry-core</artifactId>
  <name>Roster core</name>
  <description>Processes, servers, supervisors, tasks and registries of one node</description>

  <properties>
    <maven.compiler.release>${roster.java.client}</maven.compiler.release>
    <roster.module>io.roster.core</roster.module>
    <!-- Races in lock-free code appear only with the optimizing compiler. -->
    <roster.test.jit/>
    <roster.test.forks>1</roster.test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-core</artifactId>
      <version>2.26.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <!-- For the sources jar, which takes resources but no second source folder. -->
        <directory>src/main/java25</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>**/*.java</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The adapter that the interface Jdk loads on Java 25. -->
            <id>java25</id>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <release>25</release>
              <compileSourceRoots>
                <compileSourceRoot>${project.basedir}/src/main/java25</compileSourceRoot>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- Tests the fallback to the JDK's virtual-thread scheduler. -->
            <id>jdk-scheduler</id>
            <phase>${roster.phase.jdkScheduler}</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/process/*Test.java</include>
                <include>**/scheduler/*Test.java</include>
                <include>**/server/*Test.java</include>
              </includes>
              <systemPropertyVariables>
                <roster.carriers>jdk</roster.carriers>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

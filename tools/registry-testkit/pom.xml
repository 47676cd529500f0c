<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.roster</groupId>
    <artifactId>roster</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>registry-testkit</artifactId>
  <name>Roster testkit</name>
  <description>Deterministic simulation, checkers and drills</description>

  <properties>
    <roster.module>io.roster.testkit</roster.module>
    <!-- Its slow tests compute for long enough to gain from the optimizing compiler. -->
    <roster.slow.jit/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-net</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-sql</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.webjars</groupId>
      <artifactId>echarts</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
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
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <version>${playwright.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.microsoft.playwright</groupId>
          <artifactId>driver-bundle</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <executions>
            <execution>
              <!-- These tests load all processors, and would starve the nodes of a test in the other JVM. -->
              <id>alone</id>
              <phase>${roster.phase.alone}</phase>
              <goals>
                <goal>integration-test</goal>
              </goals>
              <configuration>
                <groups>alone &amp; ${groups}</groups>
                <excludedGroups>none()</excludedGroups>
                <forkCount>1</forkCount>
                <!-- A class may have tests in both executions. -->
                <reportNameSuffix>alone</reportNameSuffix>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- Playwright's Node.js has 200 MB, so only the build that runs StatusPageIT downloads it. -->
      <id>slow</id>
      <activation>
        <property>
          <name>env.WITH_PLAYWRIGHT_DRIVER</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>com.microsoft.playwright</groupId>
          <artifactId>driver-bundle</artifactId>
          <version>${playwright.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

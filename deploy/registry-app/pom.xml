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

  <artifactId>registry-app</artifactId>
  <name>Roster application</name>
  <description>The command roster as an archive: a node, the commands of an operator, the demo and the drills</description>

  <properties>
    <roster.module>io.roster.app</roster.module>
  </properties>

  <dependencies>
    <!-- Libraries leave the choice of a logging backend to the application. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-sql</artifactId>
    </dependency>

    <!-- Optional, so that only the archive gets them, and not the image or a dependent project. -->
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-demo</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-testkit</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Lists the libraries with the licences that their POMs declare. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.7.0</version>
        <executions>
          <execution>
            <phase>${roster.phase.archive}</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/notices</outputDirectory>
              <fileTemplate>${project.basedir}/src/third-party.ftl</fileTemplate>
              <excludedGroups>io\.roster</excludedGroups>
              <excludedScopes>test,provided</excludedScopes>
              <failOnMissing>true</failOnMissing>
              <force>true</force>
              <!-- The first name is that of a file in src/licenses. -->
              <licenseMerges>
                <licenseMerge>Apache-2.0|Apache 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                <licenseMerge>EPL-2.0|EPL 2.0|Eclipse Public License - Version 2.0</licenseMerge>
              </licenseMerges>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- The classes from which a user's first command creates its cache. -->
            <id>command-classes</id>
            <phase>${roster.phase.archive}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <echo file="${project.build.directory}/jvm.args">${roster.jvm.flags}</echo>
                <java classname="io.roster.node.cli.CommandTraining" classpathref="maven.runtime.classpath" fork="true" failonerror="true" newenvironment="true">
                  <jvmarg value="@${project.build.directory}/jvm.args"/>
                  <jvmarg line="-Xmx256m -XX:TieredStopAtLevel=1 -DROSTER_LOG_LEVEL=ERROR"/>
                  <env key="PATH" value="${env.PATH}"/>
                  <env key="LC_ALL" value="C.UTF-8"/>
                  <arg file="${project.build.directory}/commands.aot"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <!-- After package, so that ./roster does not wait for it. -->
            <phase>${roster.phase.archive}</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/archive.xml</descriptor>
              </descriptors>
              <finalName>roster-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

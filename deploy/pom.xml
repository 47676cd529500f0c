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

  <artifactId>deploy</artifactId>
  <name>Roster deploy</name>
  <description>Image, files for Compose, Kubernetes, systemd and monitoring, and their tests</description>

  <properties>
    <fabric8.version>7.9.0</fabric8.version>
    <!-- This module has no jar. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>registry-app</artifactId>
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
      <artifactId>registry-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>certmanager-model</artifactId>
      <version>${fabric8.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client-api</artifactId>
      <version>${fabric8.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The image's context: jars, options, scripts. Creating it needs no Docker engine. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>image-roster</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
              <includeGroupIds>${project.groupId}</includeGroupIds>
              <outputDirectory>${project.build.directory}/image/lib/roster</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>image-dependencies</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
              <excludeGroupIds>${project.groupId}</excludeGroupIds>
              <outputDirectory>${project.build.directory}/image/lib/dependencies</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- The test removes its containers itself: no helper containers, which would come from an image registry. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
          </environmentVariables>
          <systemPropertyVariables>
            <roster.archive>${project.basedir}/registry-app/target/roster-${project.version}.tar.gz</roster.archive>
            <roster.image>${project.build.directory}/image</roster.image>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>image-files</id>
            <phase>package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/image</outputDirectory>
              <resources>
                <resource>
                  <directory>src/image</directory>
                  <excludes>
                    <exclude>*.args</exclude>
                    <exclude>Dockerfile</exclude>
                    <exclude>build</exclude>
                  </excludes>
                </resource>
                <resource>
                  <directory>src/image</directory>
                  <filtering>true</filtering>
                  <includes>
                    <include>*.args</include>
                    <include>Dockerfile</include>
                    <include>build</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- This is the last module, so it reports what the build skipped. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Jars of an earlier build with another version would be on the node's class path too. -->
            <id>image-without-old-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${project.build.directory}/image/lib/roster" includes="proto-*.jar,registry-*.jar" erroronmissingdir="false"/>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>image-modes</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.directory}/image/empty"/>
                <chmod dir="${project.build.directory}/image" perm="755" includes="bin/*,build"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>say-what-was-left-out</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${roster.leftOut}"/>
                <delete file="${project.build.directory}/left-out.txt"/>
                <concat destfile="${project.build.directory}/left-out.txt">
                  <fileset dir="${roster.leftOut}" includes="*.txt"/>
                </concat>
                <loadfile property="left.out" srcFile="${project.build.directory}/left-out.txt" failonerror="false" quiet="true"/>
                <echo level="warning" if:set="left.out" xmlns:if="ant:if">
****************************************************************************************************
LEFT OUT of this build, because something that it needs is missing here:

${left.out}
ROSTER_REQUIRE=netns,docker,promtool,systemd,postgres,pgbouncer,chromium makes leaving out a failure.
****************************************************************************************************</echo>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- These nodes have the shipped timeouts and compilers, so two clusters would starve each other. -->
      <id>slow</id>
      <properties>
        <roster.test.forks>1</roster.test.forks>
      </properties>
    </profile>
  </profiles>
</project>

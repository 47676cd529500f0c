<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.roster</groupId>
  <artifactId>roster</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Roster</name>
  <description>Supervised processes with cluster-wide names, on the JVM</description>

  <modules>
    <module>proto</module>
    <module>registry-core</module>
    <module>registry-fuzz</module>
    <module>registry-net</module>
    <module>registry-node</module>
    <module>registry-junit</module>
    <module>registry-testkit</module>
    <module>registry-demo</module>
    <module>registry-bench</module>
    <module>launcher</module>
    <module>deploy</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <checkstyle.version>12.1.2</checkstyle.version>
    <config.version>1.4.9</config.version>
    <echarts.version>5.3.1</echarts.version>
    <errorprone.version>2.50.0</errorprone.version>
    <gson.version>2.13.2</gson.version>
    <guava.version>33.8.0-jre</guava.version>
    <hazelcast.version>5.7.0</hazelcast.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <javalin.version>7.2.3</javalin.version>
    <jctools.version>4.0.7</jctools.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>5.14.4</junit.version>
    <logback.version>1.6.6</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <netty.version>4.2.20.Final</netty.version>
    <nullaway.version>0.14.3</nullaway.version>
    <opentelemetry.version>1.67.0</opentelemetry.version>
    <pekko.version>1.2.1</pekko.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.36.2</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <!-- Flags that Hazelcast and Netty need on JDK 25; the launcher passes the same. -->
    <roster.jvm.flags>
      --add-modules java.se
      --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
      --add-opens java.base/java.lang=ALL-UNNAMED
      --add-opens java.base/sun.nio.ch=ALL-UNNAMED
      --add-opens java.management/sun.management=ALL-UNNAMED
      --add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED
      --sun-misc-unsafe-memory-access=allow
      --enable-native-access=ALL-UNNAMED
    </roster.jvm.flags>
    <!-- Heap and collector of a node, for the launcher and the image. The heap is fixed at its maximum, whoever sets that. -->
    <roster.jvm.node>
      -XX:+UseG1GC
      -XX:InitialRAMPercentage=100
      -XX:MaxHeapFreeRatio=100
      -XX:+ExitOnOutOfMemoryError
    </roster.jvm.node>
    <!-- Tests tagged "slow" run in the profile of that name. -->
    <excludedGroups>slow</excludedGroups>
    <!-- The phases of a module's own steps that only tests need. -DskipTests turns them off. -->
    <roster.phase.beforeTests>process-test-classes</roster.phase.beforeTests>
    <roster.phase.test>test</roster.phase.test>
    <!-- Two JVMs run the tests of a module. Short runs are faster without the optimizing compiler. -->
    <roster.test.forks>2</roster.test.forks>
    <roster.test.jit>-XX:TieredStopAtLevel=1</roster.test.jit>
    <!-- The heap limit leaves room for the nodes that some tests start. -->
    <roster.test.flags>-Dlogback.configurationFile=${maven.multiModuleProjectDirectory}/.mvn/logback-test.xml -Xmx1536m -XX:+EnableDynamicAgentLoading -Xshare:auto ${roster.test.jit}</roster.test.flags>
    <!-- Each skipped test writes a line here: see Requires in registry-testkit. -->
    <roster.leftOut>${maven.multiModuleProjectDirectory}/target/left-out</roster.leftOut>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers-bom</artifactId>
        <version>${testcontainers.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <!-- The class Page has this version in a resource path. The bundle includes its dependencies. -->
        <groupId>org.webjars.npm</groupId>
        <artifactId>echarts</artifactId>
        <version>${echarts.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${config.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.javalin</groupId>
        <artifactId>javalin</artifactId>
        <version>${javalin.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-testing</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>registry-fuzz</artifactId>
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
        <artifactId>registry-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor-typed_2.13</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-remote_2.13</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.8</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-checkstyle-plugin</artifactId>
          <version>3.6.0</version>
          <dependencies>
            <dependency>
              <groupId>com.puppycrawl.tools</groupId>
              <artifactId>checkstyle</artifactId>
              <version>${checkstyle.version}</version>
            </dependency>
          </dependencies>
          <configuration>
            <configLocation>${maven.multiModuleProjectDirectory}/.mvn/checkstyle.xml</configLocation>
            <includeTestSourceDirectory>true</includeTestSourceDirectory>
            <excludeGeneratedSources>true</excludeGeneratedSources>
            <consoleOutput>true</consoleOutput>
            <violationSeverity>warning</violationSeverity>
          </configuration>
          <executions>
            <execution>
              <id>sizes</id>
              <phase>verify</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <rules>
              <requireJavaVersion>
                <version>[${maven.compiler.release},)</version>
                <message>expected Maven to run under a JDK ${maven.compiler.release} or newer, got: ${java.version}. Use ./mvnw, which finds an installed one.</message>
              </requireJavaVersion>
              <requireMavenVersion>
                <version>[3.9.6,)</version>
                <message>expected Maven 3.9.6 or newer, got: ${maven.version}. Use ./mvnw, which brings its own.</message>
              </requireMavenVersion>
            </rules>
          </configuration>
          <executions>
            <execution>
              <id>tools</id>
              <phase>validate</phase>
              <goals>
                <goal>enforce</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${roster.jvm.flags} ${roster.test.flags}</argLine>
            <forkCount>${roster.test.forks}</forkCount>
            <forkedProcessTimeoutInSeconds>1800</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.displayname.generator.default = org.junit.jupiter.api.DisplayNameGenerator$ReplaceUnderscores
                junit.jupiter.execution.timeout.default = 120 s
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
            <systemPropertyVariables>
              <roster.leftOut>${roster.leftOut}</roster.leftOut>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${roster.jvm.flags} ${roster.test.flags}</argLine>
            <forkCount>${roster.test.forks}</forkCount>
            <forkedProcessTimeoutInSeconds>1200</forkedProcessTimeoutInSeconds>
            <properties>
              <configurationParameters>
                junit.jupiter.displayname.generator.default = org.junit.jupiter.api.DisplayNameGenerator$ReplaceUnderscores
                junit.jupiter.execution.timeout.default = 120 s
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
            <systemPropertyVariables>
              <roster.leftOut>${roster.leftOut}</roster.leftOut>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>1.35.0</version>
              </googleJavaFormat>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>format</id>
              <phase>validate</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Warns about skipped tests. The last module, deploy, prints the summary. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>say-what-is-skipped</id>
            <inherited>false</inherited>
            <phase>validate</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property environment="env"/>
                <delete dir="${roster.leftOut}"/>
                <property name="maven.test.skip" value="false"/>
                <property name="skipTests" value="false"/>
                <property name="skipITs" value="false"/>
                <condition property="skipped">
                  <or>
                    <not><equals arg1="${maven.test.skip}" arg2="false"/></not>
                    <not><equals arg1="${skipTests}" arg2="false"/></not>
                    <not><equals arg1="${skipITs}" arg2="false"/></not>
                  </or>
                </condition>
                <echo level="warning" message="TESTS ARE LEFT OUT of this build: maven.test.skip=${maven.test.skip} skipTests=${skipTests} skipITs=${skipITs}" if:set="skipped" xmlns:if="ant:if"/>
                <fail message="ROSTER_REQUIRE=${env.ROSTER_REQUIRE} forbids to leave tests out, but maven.test.skip=${maven.test.skip} skipTests=${skipTests} skipITs=${skipITs}">
                  <condition>
                    <and>
                      <isset property="skipped"/>
                      <isset property="env.ROSTER_REQUIRE"/>
                    </and>
                  </condition>
                </fail>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- The compiler skips classes that are up to date. Delete those that were compiled without lints. -->
            <id>lint-again</id>
            <inherited>false</inherited>
            <phase>validate</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <property name="since" value="target/without-lints-since"/>
                <available property="marked" file="${since}"/>
                <touch file="${since}" mkdirs="true" verbose="false" if:true="${skipTests}" unless:set="marked"/>
                <delete unless:true="${skipTests}" if:set="marked">
                  <fileset dir="." includes="registry-*/target/classes/**/*.class">
                    <depend targetdir="." granularity="0"><mergemapper to="${since}"/></depend>
                  </fileset>
                </delete>
                <delete file="${since}" unless:true="${skipTests}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dtest=Name runs that test in whichever module has it, even if it is slow. -->
      <id>one-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- Lints and integration tests: active unless -DskipTests is given. -->
      <id>checks</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <compilerArgs>
                  <arg>-Xlint:all,-processing,-serial,-classfile</arg>
                  <arg>-Xdoclint:all,-missing</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:StringConcatToTextBlock:OFF -Xep:MissingSummary:OFF -Xep:InvalidBlockTag:OFF -Xep:EscapedEntity:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-checkstyle-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Only the jars. A step that is merely skipped would still download its plugin and the libraries of the tests. -->
      <id>skip-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <roster.phase.beforeTests>none</roster.phase.beforeTests>
        <roster.phase.test>none</roster.phase.test>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Only the tests tagged "slow": drills, failovers and long simulations. One at a time, because many check time limits. -->
      <id>slow</id>
      <properties>
        <groups>slow</groups>
        <excludedGroups/>
        <roster.test.forks>1</roster.test.forks>
        <roster.test.jit/>
      </properties>
    </profile>
    <profile>
      <!-- Only the simulations, with many more seeds. -->
      <id>sim</id>
      <properties>
        <excludedGroups/>
        <roster.test.jit/>
        <sim.seeds>5000</sim.seeds>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <test>*ScheduleTest</test>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <forkedProcessTimeoutInSeconds>14400</forkedProcessTimeoutInSeconds>
              <systemPropertyVariables>
                <sim.seeds>${sim.seeds}</sim.seeds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Only the fuzz tests, with many more inputs. -->
      <id>fuzz</id>
      <properties>
        <roster.test.jit/>
        <fuzz.inputs>2000000</fuzz.inputs>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <test>*FuzzTest</test>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <forkedProcessTimeoutInSeconds>14400</forkedProcessTimeoutInSeconds>
              <properties>
                <configurationParameters>
                  junit.jupiter.displayname.generator.default = org.junit.jupiter.api.DisplayNameGenerator$ReplaceUnderscores
                  junit.jupiter.execution.timeout.default = 4 h
                </configurationParameters>
              </properties>
              <systemPropertyVariables>
                <fuzz.inputs>${fuzz.inputs}</fuzz.inputs>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorumlog</groupId>
  <artifactId>quorumlog</artifactId>
  <version>0.11.0</version>
  <packaging>pom</packaging>
  <name>quorumlog</name>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <!-- The clients come before the daemon, whose tests use them. -->
  <modules>
    <module>codec/seeds</module>
    <module>codec</module>
    <module>codec/tls</module>
    <module>client/fake-node</module>
    <module>client</module>
    <module>client/cli</module>
    <module>client/processes</module>
    <module>daemon</module>
    <module>client/junit</module>
    <module>client/jobs</module>
    <module>client/spring-boot-starter</module>
    <module>bench</module>
    <module>daemon/dist</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!--
      The tags that only -Pfull runs. faults: real faults of disks, networks and machines, some of which need root.
      tools: quick tests that need more than a JDK and a shell, such as openssl, git or mount.
    -->
    <excludedGroups>slow,faults,tools</excludedGroups>
    <!-- Tests use file names outside ASCII, and Java takes their encoding only from the locale. Any UTF-8 locale works. -->
    <test.locale>C.UTF-8</test.locale>
    <skipTests>false</skipTests>
    <!-- One per core. With more, stalls cause unplanned elections and timeouts. -->
    <test.forks>2</test.forks>
    <!-- Most unit tests end before the optimizing compiler (level 4) has repaid its CPU time. -->
    <test.jit.level>1</test.jit.level>
    <!-- Class-data archives for the released daemons, which the default tier starts too rarely to repay them. -->
    <quorumlog.test.archives>false</quorumlog.test.archives>
    <test.heap>1g</test.heap>
    <!-- System properties of the tests. The test runner in .ci passes on every property that starts with "quorumlog.". -->
    <quorumlog.root>${maven.multiModuleProjectDirectory}</quorumlog.root>
    <quorumlog.version>${project.version}</quorumlog.version>
    <quorumlog.daemon.jar>${quorumlog.root}/daemon/target/quorumlog-daemon.jar</quorumlog.daemon.jar>
    <quorumlog.client.jar>${quorumlog.root}/client/cli/target/quorumlog-client.jar</quorumlog.client.jar>
    <!-- Only -Plint binds Spotless and japicmp to a phase. A build without tests also makes the Javadoc, to publish it. -->
    <lint.phase>none</lint.phase>
    <javadoc.phase>verify</javadoc.phase>
    <!-- With -Dtest or -Dit.test, the other modules have no test of that name. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>

    <!-- Libraries -->
    <agrona.version>2.6.1</agrona.version>
    <tls-channel.version>0.10.1</tls-channel.version>
    <chronicle-queue.version>2026.4</chronicle-queue.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>2.23.1</jackson.version>
    <jffi.version>1.4.7</jffi.version>
    <jline.version>4.7.1</jline.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <micrometer.version>1.18.0</micrometer.version>
    <picocli.version>4.7.7</picocli.version>
    <checker-qual.version>3.55.1</checker-qual.version>
    <postgresql.version>42.7.14</postgresql.version>
    <slf4j.version>2.0.20</slf4j.version>
    <spring-boot.version>4.2.0</spring-boot.version>
    <spring-framework.version>7.1.0</spring-framework.version>

    <!-- Test libraries -->
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <hibernate.version>7.4.15.Final</hibernate.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <!-- The same as that of the Kubernetes model, which decides the version of the Jackson annotations. -->
    <jackson-databind.version>3.2.3</jackson-databind.version>
    <jedis.version>8.0.2</jedis.version>
    <junit.version>6.1.3</junit.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <!-- The same as that of playwright-core in client/cli/src/web/package.json. -->
    <playwright.version>1.64.0</playwright.version>
    <spring-data-redis.version>4.2.1</spring-data-redis.version>
    <spring-integration.version>7.2.1</spring-integration.version>

    <!-- Plugins. From 3.7 on, exec and Surefire want Maven 3.9, and 3.8 is what Debian has. -->
    <assembly-plugin.version>3.8.0</assembly-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <deploy-plugin.version>3.2.0</deploy-plugin.version>
    <enforcer-plugin.version>3.7.0</enforcer-plugin.version>
    <exec-plugin.version>3.6.4</exec-plugin.version>
    <install-plugin.version>3.2.0</install-plugin.version>
    <japicmp-plugin.version>0.27.0</japicmp-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <cyclonedx-plugin.version>2.9.3</cyclonedx-plugin.version>
    <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
    <properties-plugin.version>1.3.1</properties-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <shade-plugin.version>3.6.2</shade-plugin.version>
    <source-plugin.version>3.4.0</source-plugin.version>
    <spotless-plugin.version>3.12.0</spotless-plugin.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <!-- The last version that runs on JDK 17. -->
    <error-prone.version>2.42.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <surefire-plugin.version>3.6.1</surefire-plugin.version>

    <!--
      Lint categories left out of -Xlint:all, with a leading comma:
      processing: says which annotations no annotation processor claims. Only bench runs a processor, that of
        JMH, and it claims nothing but JMH's own; elsewhere the category is silent.
      A profile below adds what only newer compilers know.
    -->
    <javac.lint.exclusions>,-processing</javac.lint.exclusions>
    <javac.lint.exclusions.jdk></javac.lint.exclusions.jdk>

    <!-- What Agrona and Chronicle Queue need opened. The runnable jars state the same in their manifests. -->
    <manifest.add-opens>java.base/java.lang.reflect java.base/jdk.internal.misc</manifest.add-opens>
    <manifest.add-exports>java.base/sun.nio.ch java.base/jdk.internal.ref</manifest.add-exports>
    <jvm.module.flags>--add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED --add-exports=java.base/sun.nio.ch=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</jvm.module.flags>
    <!-- Set by a profile below for the JDKs that know these flags. -->
    <jvm.jdk.flags></jvm.jdk.flags>
    <jvm.chronicle.flags>-Dchronicle.analytics.disable=true -Dchronicle.announcer.disable=true -Dchronicle.disk.monitor.disable=true -Dbackground.releaser=false</jvm.chronicle.flags>
    <!-- lint.exemptions comes from .mvn/lint-exemptions.properties. -->
    <error-prone.flags>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-sources/.*|.*/io/(${lint.exemptions})[.]java -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</error-prone.flags>

    <!-- All flags of a test JVM. -->
    <jvm.test.flags>-ea -Xmx${test.heap} ${jvm.module.flags} ${jvm.jdk.flags} ${jvm.chronicle.flags}</jvm.test.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-jobs</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-seeds</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-codec</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-tls</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-fake-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-processes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorumlog</groupId>
        <artifactId>quorumlog-daemon</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.marianobarrios</groupId>
        <artifactId>tls-channel</artifactId>
        <version>${tls-channel.version}</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>${chronicle-queue.version}</version>
        <exclusions>
          <!-- Its way to the system's calls, which we turn off, and to a thread's processor, which threads of its own need. -->
          <exclusion>
            <groupId>com.github.jnr</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>affinity</artifactId>
          </exclusion>
          <!-- It tells its makers that it is used, also from the program of somebody who only reads a copy of the files. -->
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-analytics</artifactId>
          </exclusion>
          <exclusion>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.github.jnr</groupId>
        <artifactId>jffi</artifactId>
        <version>${jffi.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.jnr</groupId>
        <artifactId>jffi</artifactId>
        <version>${jffi.version}</version>
        <classifier>native</classifier>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.data</groupId>
        <artifactId>spring-data-redis</artifactId>
        <version>${spring-data-redis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.integration</groupId>
        <artifactId>spring-integration-redis</artifactId>
        <version>${spring-integration.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-apps</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-policy</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-yaml</artifactId>
        <version>${jackson-databind.version}</version>
      </dependency>
      <dependency>
        <groupId>com.microsoft.playwright</groupId>
        <artifactId>playwright</artifactId>
        <version>${playwright.version}</version>
        <exclusions>
          <!-- 200 MB, with a Node.js for each system. The npm package playwright-core serves in its place. -->
          <exclusion>
            <groupId>com.microsoft.playwright</groupId>
            <artifactId>driver-bundle</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.microsoft.playwright</groupId>
        <artifactId>driver</artifactId>
        <version>${playwright.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
    </plugins>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${clean-plugin.version}</version>
          <executions>
            <!--
              Someone may run from the runnable jar that is about to be replaced: so a new file is made, and the old one not
              overwritten. Where there is no such jar this does nothing.
            -->
            <execution>
              <id>unlink-runnable-jar</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>clean</goal>
              </goals>
              <configuration>
                <excludeDefaultDirectories>true</excludeDefaultDirectories>
                <filesets>
                  <fileset>
                    <directory>${project.build.directory}</directory>
                    <includes>
                      <include>${runnable.jar}</include>
                    </includes>
                  </fileset>
                </filesets>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>${assembly-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${resources-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${jar-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>${source-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>${javadoc-plugin.version}</version>
          <executions>
            <execution>
              <id>javadoc-jar</id>
              <phase>${javadoc.phase}</phase>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <doclint>all,-missing</doclint>
                <failOnWarnings>true</failOnWarnings>
                <notimestamp>true</notimestamp>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${install-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${deploy-plugin.version}</version>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${enforcer-plugin.version}</version>
          <executions>
            <execution>
              <id>enforce-build-environment</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[17,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.8,)</version>
                  </requireMavenVersion>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <!-- No module but bench, which overrides this, uses annotation processors. -->
            <proc>none</proc>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all${javac.lint.exclusions}${javac.lint.exclusions.jdk}</arg>
              <!-- Joined at first use by invokedynamic, a string would cost a new leader 10 ms in the middle of its election. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <!-- Warnings are errors in main code only. -->
            <execution>
              <id>default-compile</id>
              <configuration>
                <failOnWarning>true</failOnWarning>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-plugin.version}</version>
          <configuration>
            <java>
              <!-- The Palantir style breaks lines at 120 columns. -->
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
                <style>PALANTIR</style>
                <formatJavadoc>false</formatJavadoc>
              </palantirJavaFormat>
              <removeUnusedImports/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>check-format</id>
              <phase>${lint.phase}</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <argLine>${jvm.test.flags} -XX:TieredStopAtLevel=${test.jit.level} -XX:+UseSerialGC</argLine>
            <forkCount>${test.forks}</forkCount>
            <environmentVariables>
              <LC_ALL>${test.locale}</LC_ALL>
            </environmentVariables>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <systemPropertyVariables>
              <quorumlog.root>${quorumlog.root}</quorumlog.root>
            </systemPropertyVariables>
          </configuration>
        </plugin>

        <!-- Tests that start processes from the runnable jars; bound in the modules that have such tests. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <!-- By itself it would run them in spite of -DskipTests. -->
            <skipITs>${skipTests}</skipITs>
            <!-- The optimizing compiler would only take processor time from the nodes. -->
            <argLine>${jvm.test.flags} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
            <forkCount>${test.forks}</forkCount>
            <environmentVariables>
              <LC_ALL>${test.locale}</LC_ALL>
            </environmentVariables>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <systemPropertyVariables>
              <quorumlog.root>${quorumlog.root}</quorumlog.root>
              <quorumlog.version>${quorumlog.version}</quorumlog.version>
              <quorumlog.test.archives>${quorumlog.test.archives}</quorumlog.test.archives>
              <quorumlog.daemon.jar>${quorumlog.daemon.jar}</quorumlog.daemon.jar>
              <quorumlog.client.jar>${quorumlog.client.jar}</quorumlog.client.jar>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <id>process-tests</id>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>

        <!--
          Runnable jars. A module states runnable.jar and the manifest's own entries. With an outputFile the shaded
          jar is neither the module's main artifact nor attached, so other modules see the plain jar.
        -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${shade-plugin.version}</version>
          <executions>
            <execution>
              <id>runnable-jar</id>
              <phase>package</phase>
              <goals>
                <goal>shade</goal>
              </goals>
              <configuration>
                <outputFile>${project.build.directory}/${runnable.jar}</outputFile>
                <createDependencyReducedPom>false</createDependencyReducedPom>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>META-INF/*.SF</exclude>
                      <exclude>META-INF/*.DSA</exclude>
                      <exclude>META-INF/*.RSA</exclude>
                      <exclude>META-INF/*.EC</exclude>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                      <exclude>META-INF/INDEX.LIST</exclude>
                      <exclude>module-info.class</exclude>
                      <exclude>META-INF/versions/*/module-info.class</exclude>
                      <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                    </excludes>
                  </filter>
                  <!-- A transformer below adds our license once. -->
                  <filter>
                    <artifact>io.quorumlog:*</artifact>
                    <excludes>
                      <exclude>META-INF/LICENSE</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                  <!--
                    Licences and notices that several dependencies carry under one name are joined, none is lost. Those of
                    dependencies that carry none are added: those of all runnable jars here, others where a module names them.
                  -->
                  <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                    <resource>META-INF/licenses/Apache-2.0.txt</resource>
                    <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                    <resource>META-INF/licenses/tls-channel.txt</resource>
                    <file>${maven.multiModuleProjectDirectory}/daemon/dist/licenses/tls-channel.txt</file>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE.txt</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE.txt</resource>
                  </transformer>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- Programs that were built against the last release must still compile and link. A module names its packages. -->
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>${japicmp-plugin.version}</version>
          <configuration>
            <oldVersion>
              <file>
                <path>${maven.multiModuleProjectDirectory}/daemon/system-tests/src/test/resources/old/04cd5e0/api.jar</path>
              </file>
            </oldVersion>
            <parameter>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
              <includeExclusively>true</includeExclusively>
              <onlyModified>true</onlyModified>
            </parameter>
          </configuration>
          <executions>
            <execution>
              <id>released-api</id>
              <phase>${lint.phase}</phase>
              <goals>
                <goal>cmp</goal>
              </goals>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>${exec-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- mvn -B verify -Pfull: every test. -->
      <id>full</id>
      <properties>
        <excludedGroups></excludedGroups>
        <quorumlog.test.archives>true</quorumlog.test.archives>
      </properties>
    </profile>
    <profile>
      <!-- For scripts/release: the sources of each jar, and a bill of materials of what is shipped. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>release-sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
                <configuration>
                  <!-- The JUnit extension has the daemon as a resource. -->
                  <excludes>
                    <exclude>**/*.jar</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx-plugin.version}</version>
            <inherited>false</inherited>
            <configuration>
              <outputFormat>json</outputFormat>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <excludeArtifactId>quorumlog-seeds,quorumlog-fake-node,quorumlog-dist</excludeArtifactId>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Not every macOS has C.UTF-8. -->
      <id>locale-macos</id>
      <activation>
        <os>
          <family>mac</family>
        </os>
      </activation>
      <properties>
        <test.locale>en_US.UTF-8</test.locale>
      </properties>
    </profile>
    <profile>
      <!-- Modules that hold only tests. A build of the product alone does not need them. -->
      <id>test-modules</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <modules>
        <module>daemon/simulation</module>
        <module>daemon/system-tests</module>
        <module>.ci/runner</module>
      </modules>
      <properties>
        <javadoc.phase>${lint.phase}</javadoc.phase>
      </properties>
    </profile>
    <profile>
      <!-- scripts/bench builds this on demand. No other build downloads Kafka. -->
      <id>compare</id>
      <modules>
        <module>bench/compare</module>
      </modules>
    </profile>
    <profile>
      <!-- scripts/bench builds this on demand. No other build downloads SOFAJRaft, Aeron or etcd's client. -->
      <id>raft</id>
      <modules>
        <module>bench/raft</module>
      </modules>
    </profile>
    <profile>
      <!-- mvn -B verify -Plint: Error Prone, NullAway, Spotless, Javadoc and japicmp, and no tests. -->
      <id>lint</id>
      <properties>
        <skipTests>true</skipTests>
        <lint.phase>verify</lint.phase>
      </properties>
      <build>
        <plugins>
          <!-- Error Prone runs inside the compiler, which would skip classes that another build has left up to date. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-from-scratch</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**</include>
                        <include>test-classes/**</include>
                        <include>generated-sources/**</include>
                        <include>maven-status/**</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>${properties-plugin.version}</version>
            <executions>
              <execution>
                <phase>initialize</phase>
                <goals>
                  <goal>read-project-properties</goal>
                </goals>
                <configuration>
                  <files>
                    <file>${maven.multiModuleProjectDirectory}/.mvn/lint-exemptions.properties</file>
                  </files>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${error-prone.flags} -Xep:RequireExplicitNullMarking:ERROR</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${error-prone.flags}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For the test runner in .ci: each module writes its class path and JVM flags to target/test-jvm.properties. -->
      <id>ci</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-classpath</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputProperty>test.classpath</outputProperty>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>${properties-plugin.version}</version>
            <executions>
              <execution>
                <id>test-jvm</id>
                <phase>verify</phase>
                <goals>
                  <goal>write-project-properties</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/test-jvm.properties</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Lint categories that the compiler of JDK 17 does not know, and rejects even when excluded. -->
      <id>lint-jdk-21</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <!-- this-escape: unknown to JDK 17, so code that builds there without a warning would fail here. -->
        <javac.lint.exclusions.jdk>,-this-escape</javac.lint.exclusions.jdk>
      </properties>
    </profile>
    <profile>
      <!-- The second flag is new in JDK 23; the first is needed without a warning from JDK 24 on. -->
      <id>jvm-flags-jdk-23</id>
      <activation>
        <jdk>[23,)</jdk>
      </activation>
      <properties>
        <jvm.jdk.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.jdk.flags>
      </properties>
    </profile>
    <profile>
      <!-- For scripts/mutate, which sets mutation.classes and mutation.tests. -->
      <id>mutation</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest-junit5-plugin.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <failWhenNoMutations>false</failWhenNoMutations>
              <skipTests>false</skipTests>
              <targetClasses>${mutation.classes}</targetClasses>
              <targetTests>${mutation.tests}</targetTests>
              <!-- The first would count what the instrumented code allocates, the second takes too long for so many runs. -->
              <excludedTestClasses>
                <param>*AllocationTest</param>
                <param>*PropertyTest</param>
              </excludedTestClasses>
              <argLine>${jvm.test.flags} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
              <threads>2</threads>
              <timestampedReports>false</timestampedReports>
              <outputFormats>
                <param>HTML</param>
                <param>CSV</param>
              </outputFormats>
            </configuration>
            <executions>
              <execution>
                <id>mutation-coverage</id>
                <phase>test</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

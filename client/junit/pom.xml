<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorumlog</groupId>
    <artifactId>quorumlog</artifactId>
    <version>0.12.0</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>quorumlog-test</artifactId>
  <name>quorumlog test</name>
  <description>A JUnit 5 extension: a real cluster on this machine, for the tests of programs that use quorumlog.</description>

  <dependencies>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-processes</artifactId>
    </dependency>
    <!-- For the order of the build. Its runnable jar is a resource here, so that a program's class path stays as it is. -->
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-daemon</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The version is that of the program's own tests: JUnit 5 or 6. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>../../daemon/target</directory>
        <includes>
          <include>quorumlog-daemon.jar</include>
        </includes>
        <targetPath>io/quorumlog/test</targetPath>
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
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <includes>
              <include>io.quorumlog.test</include>
            </includes>
          </parameter>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>

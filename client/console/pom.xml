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

  <artifactId>quorumlog-console</artifactId>
  <name>quorumlog web console</name>
  <description>The web console, and the views of streams and queues that it shares with the CLI.</description>

  <dependencies>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-codec</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-jobs</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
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
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-fake-node</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-seeds</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorumlog</groupId>
    <artifactId>quorumlog</artifactId>
    <version>0.12.0</version>
    <relativePath>../../..</relativePath>
  </parent>

  <artifactId>quorumlog-fake-node</artifactId>
  <name>quorumlog fake node</name>
  <description>For the tests of the clients: a node that does what a test tells it.</description>

  <dependencies>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-codec</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlog</groupId>
      <artifactId>quorumlog-processes</artifactId>
    </dependency>
  </dependencies>
</project>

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

  <artifactId>quorumlog-processes</artifactId>
  <name>quorumlog processes</name>
  <description>Nodes as processes: what scripts/cluster, quorumlog-test, the benchmarks and the system tests share.</description>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>

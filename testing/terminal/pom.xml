<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>1.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-terminal</artifactId>
  <name>testing/terminal</name>
  <description>Runs the meridian command in a test's process, against a test cluster</description>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-testcluster</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-time</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-console</artifactId>
    </dependency>
  </dependencies>
</project>

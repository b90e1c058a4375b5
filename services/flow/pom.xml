<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>1.0.0-rc1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-flow</artifactId>
  <name>services/flow</name>
  <description>Data pipelines: deployment, supervision, webhooks and commands</description>

  <properties>
    <!-- Each test class starts several JVMs. -->
    <test.parallelism>2</test.parallelism>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-spaces</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-worker-api</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-terminal</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-kafka</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-files</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-cache</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.postgresql</groupId>
          <artifactId>postgresql</artifactId>
          <version>${postgresql.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.mariadb.jdbc</groupId>
          <artifactId>mariadb-java-client</artifactId>
          <version>${mariadb.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

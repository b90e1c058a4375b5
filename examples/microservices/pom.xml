<?xml version="1.0" encoding="UTF-8"?>
<!-- A project of its own, as yours would be. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>org.example</groupId>
  <artifactId>mall</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>common</module>
    <module>orders</module>
    <module>stock</module>
    <module>payments</module>
  </modules>

  <properties>
    <java.version>25</java.version>
    <dubbo.version>3.3.7</dubbo.version>
    <curator.version>5.9.0</curator.version>
    <meridian.version>1.0.0</meridian.version>
    <!-- What `./meridian package` filled. -->
    <meridian.repository>file://${project.basedir}/../../../target/packages/maven</meridian.repository>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>2026.0.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.modulith</groupId>
        <artifactId>spring-modulith-bom</artifactId>
        <version>2.1.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <finalName>${project.artifactId}</finalName>
  </build>

  <profiles>
    <!-- With -Dmaven.test.skip the services build without Meridian's packages. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <repositories>
        <repository>
          <id>meridian</id>
          <url>${meridian.repository}</url>
        </repository>
      </repositories>
      <dependencies>
        <dependency>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-test</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-test</artifactId>
          <version>${meridian.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

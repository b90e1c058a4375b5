<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>1.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-sso</artifactId>
  <name>services/sso</name>
  <description>Single sign-on with OpenID Connect, for people and workloads</description>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-component</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>oauth2-oidc-sdk</artifactId>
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
          <artifactId>meridian-edge</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-files</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- No parent, or importing this BOM would also pin the versions of all our dependencies. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.meridian</groupId>
  <artifactId>meridian-bom</artifactId>
  <version>1.0.0</version>
  <packaging>pom</packaging>
  <name>packaging/bom</name>
  <description>The versions of the published artifacts</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.meridian</groupId>
        <artifactId>meridian-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.meridian</groupId>
        <artifactId>meridian-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.meridian</groupId>
        <artifactId>meridian-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
    </plugins>
  </build>
</project>

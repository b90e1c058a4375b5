<?xml version="1.0" encoding="UTF-8"?>
<!-- A project of its own, as yours would be. See docs/guides/java-client.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>nightly-report</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <meridian.version>1.0.0</meridian.version>
    <!-- What `./meridian package` filled. -->
    <meridian.repository>file://${project.basedir}/../../target/packages/maven</meridian.repository>
  </properties>

  <repositories>
    <repository>
      <id>meridian</id>
      <url>${meridian.repository}</url>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.meridian</groupId>
        <artifactId>meridian-bom</artifactId>
        <version>${meridian.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-client</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <configuration>
          <mainClass>example.NightlyReport</mainClass>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

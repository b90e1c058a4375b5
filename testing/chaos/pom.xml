<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>1.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-chaos</artifactId>
  <name>testing/chaos</name>
  <description>Real processes, real faults</description>

  <properties>
    <!-- Faults affect a whole namespace, so tests run in parallel only as processes, each in its own. -->
    <test.parallel>false</test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-base</artifactId>
    </dependency>
    <!-- The system under test: its processes run from this module's class path. -->
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-main</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>${postgresql.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-picocli</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- As root the tests get networks and mounts of their own: see the script. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>0.5C</forkCount>
          <runOrder>alphabetical</runOrder>
          <jvm>${project.basedir}/src/test/launch/bin/java</jvm>
          <environmentVariables>
            <MERIDIAN_TEST_JDK>${java.home}</MERIDIAN_TEST_JDK>
          </environmentVariables>
        </configuration>
      </plugin>
      <!-- The launcher runs this module from target/lib: its own jar and everything it needs. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <?m2e ignore?>
            <id>class-path</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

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
          <artifactId>meridian-client</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

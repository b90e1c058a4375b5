<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>1.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>meridian-client</artifactId>
  <name>client</name>
  <description>The Java client</description>

  <properties>
    <internal>false</internal>
    <!-- Applications may use an older Java than the server. The tests start servers, and need the newer one. -->
    <maven.compiler.release>21</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meridian</groupId>
      <artifactId>meridian-protocol</artifactId>
    </dependency>
    <!-- Brings a Netty under names of its own, so that it stays out of the way of the user's.
         Before etcd's stubs, because in projects of others who comes first brings the versions of gRPC's other jars. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-grpc</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.grpc</groupId>
          <artifactId>grpc-netty</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- gRPC depends on it anyway. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>${gson.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>small</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes>
                    <exclude>io.meridian:*:*:*:compile</exclude>
                    <exclude>io.meridian:*:*:*:runtime</exclude>
                    <exclude>org.apache.ratis:*:*:*:compile</exclude>
                    <exclude>org.apache.ratis:*:*:*:runtime</exclude>
                    <exclude>org.rocksdb:*:*:*:compile</exclude>
                    <exclude>org.rocksdb:*:*:*:runtime</exclude>
                    <exclude>io.netty:*:*:*:compile</exclude>
                    <exclude>io.vertx:*</exclude>
                  </excludes>
                  <includes>
                    <include>io.meridian:meridian-protocol</include>
                  </includes>
                  <message>The client stays small: of Meridian it needs the protocol only, and no Ratis, RocksDB, Vert.x or unshaded Netty.</message>
                </bannedDependencies>
              </rules>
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
          <artifactId>meridian-etcd</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meridian</groupId>
          <artifactId>meridian-testkit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.netty</groupId>
          <artifactId>netty-pkitesting</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- Eclipse's compiler has one Java release for a module and its tests. -->
    <profile>
      <id>m2e</id>
      <activation>
        <property>
          <name>m2e.version</name>
        </property>
      </activation>
      <properties>
        <maven.compiler.release>25</maven.compiler.release>
      </properties>
    </profile>
  </profiles>
</project>

//! Tells the application's frames from those of libraries.
//!
//! Node.js, Python and Go keep libraries in known folders. The JVM and .NET print only packages, and
//! no list of libraries is complete. So the frames outside the known libraries are grouped by their
//! vendor, such as `com.shop`, and at most one vendor is taken for the application:
//!
//! 1. A vendor that a database or HTTP client called is a driver or a plug-in, and drops out.
//! 2. Of the rest, it is the one with the `main` method,
//! 3. or else the outermost that was called by reflection, as frameworks call handlers,
//! 4. or else the only one. Between several, none is chosen.
//!
//! For example, in the calls Tomcat → reflection → `com.shop` → Spring JDBC → `net.spy` → HikariCP,
//! `net.spy` drops out by the first rule, and `com.shop` is chosen by the third.

use super::call::{Call, Runtime};
use super::chain::Chain;
use super::location::find_frame;
use std::collections::BTreeSet;

/// The vendors of runtimes and of widely used libraries, as [`find_vendor`] writes them.
#[rustfmt::skip]
const LIBRARIES: &[&str] = &[
    // Runtimes and languages of the JVM
    "java", "javax", "jakarta", "jdk", "sun", "com.sun", "scala", "kotlin", "kotlinx", "groovy",
    "clojure", "org.codehaus", "android", "androidx", "com.android", "org.graalvm",
    // Frameworks and servers
    "org.springframework", "org.apache", "org.eclipse", "org.jboss", "org.wildfly", "org.glassfish",
    "org.xnio", "io.undertow", "io.netty", "io.grpc", "io.vertx", "io.quarkus", "io.smallrye",
    "io.micronaut", "io.dropwizard", "io.helidon", "io.javalin", "io.ktor", "com.linecorp", "akka",
    "play", "zio", "cats", "reactor", "io.reactivex", "rx", "graphql", "org.quartz", "weblogic",
    // Serialization, instrumentation and utilities
    "com.fasterxml", "tools", "com.google", "org.json", "org.yaml", "org.xml", "org.thymeleaf",
    "io.jsonwebtoken", "com.nimbusds", "org.bouncycastle", "org.slf4j", "ch.qos", "io.micrometer",
    "io.opentelemetry", "io.prometheus", "io.sentry", "datadog", "com.newrelic", "brave",
    "org.aspectj", "net.bytebuddy", "net.sf", "io.github.resilience4j", "com.github.benmanes",
    "com.netflix", "org.junit", "org.gradle", "com.intellij",
    // .NET
    "System", "Microsoft", "Internal", "Interop", "Newtonsoft", "Serilog", "NLog", "Polly", "Grpc",
    "Google", "MediatR", "AutoMapper", "Autofac", "Castle", "FluentValidation", "MassTransit",
    "Hangfire", "Quartz", "Swashbuckle", "OpenTelemetry",
];
/// Libraries that reach a database or another service. They call drivers, but no handlers.
#[rustfmt::skip]
const CLIENTS: &[&str] = &[
    "org.hibernate", "org.jooq", "org.mybatis", "org.jdbi", "org.flywaydb", "liquibase",
    "com.zaxxer", "com.mchange", "io.agroal", "io.r2dbc", "org.postgresql", "com.mysql",
    "org.mariadb", "org.h2", "org.sqlite", "oracle", "com.microsoft", "com.mongodb", "org.bson",
    "com.datastax", "redis", "io.lettuce", "org.redisson", "org.elasticsearch", "org.opensearch",
    "co.elastic", "okhttp3", "okio", "retrofit2", "feign", "com.amazonaws", "software",
    "com.azure", "Npgsql", "MySql", "MySqlConnector", "Oracle", "Dapper", "MongoDB",
    "StackExchange", "Amazon", "Azure", "RestSharp", "Refit",
];
/// The packages of [`LIBRARIES`] that are such clients.
const CLIENT_PACKAGES: [&str; 7] = [
    "org.springframework.jdbc.",
    "org.springframework.orm.",
    "org.springframework.http.client.",
    "org.springframework.web.client.",
    "org.apache.http.",
    "org.apache.hc.",
    "org.apache.ibatis.",
];
/// Clients of message brokers, which do call handlers.
const CONSUMERS: [&str; 5] = ["com.rabbitmq", "io.confluent", "io.nats", "RabbitMQ", "Confluent"];
const REFLECTION: [&str; 5] = [
    "jdk.internal.reflect.",
    "sun.reflect.",
    "java.lang.reflect.",
    "lambda_method",
    "System.RuntimeMethodHandle.",
];
/// The first part of each import path in Go's standard library that can be on a stack.
#[rustfmt::skip]
const GO_PACKAGES: &[&str] = &[
    "archive", "bufio", "bytes", "compress", "container", "context", "crypto", "database",
    "encoding", "errors", "expvar", "flag", "fmt", "hash", "html", "image", "internal", "io", "iter",
    "log", "maps", "math", "mime", "net", "os", "panic", "path", "reflect", "regexp", "runtime",
    "slices", "sort", "strconv", "strings", "sync", "syscall", "testing", "text", "time", "unicode",
];
/// Folders of dependencies, besides those that [`find_frame`] leaves out.
const DEPENDENCY_FOLDERS: [&str; 5] = ["vendor/", "/.yarn/", "/var/runtime/", "/Lib/", "/lib64/"];
/// How the files of Node.js itself began, before version 15 added `node:`.
const OLD_NODE_FILES: [&str; 7] =
    ["internal/", "_", "events.js", "net.js", "timers.js", "fs.js", "dns.js"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Owner {
    Application,
    Library,
    Unknown,
}

pub(super) struct Owners<'a> {
    /// The application's vendor on the JVM or .NET.
    vendor: Option<&'a str>,
}

impl<'a> Owners<'a> {
    pub fn new(chain: &Chain<'a>) -> Self {
        Self { vendor: choose_vendor(chain) }
    }

    pub fn judge(&self, call: &Call<'_>) -> Owner {
        if call.runtime != Runtime::Managed {
            return if is_application_file(call) { Owner::Application } else { Owner::Library };
        }
        let vendor = find_vendor(call.function);
        if is_built_locally(call) || self.vendor == Some(vendor) {
            Owner::Application
        } else if self.vendor.is_some() || is_library(call.function) {
            Owner::Library
        } else {
            Owner::Unknown
        }
    }
}

fn is_application_file(call: &Call<'_>) -> bool {
    let Some(frame) = find_frame(call.source) else { return false };
    let is_runtime = match call.runtime {
        Runtime::Node => OLD_NODE_FILES.iter().any(|start| frame.path.starts_with(start)),
        Runtime::Go => {
            // A module of another host, such as `go.uber.org/zap`, has a dot before its slash.
            let package = match call.function.split_once('/') {
                Some((first, _)) => first,
                None => call.function.split('.').next().unwrap_or_default(),
            };
            // Only a dependency has a version in its path.
            GO_PACKAGES.contains(&package) || frame.path.contains("@v")
        }
        Runtime::Python | Runtime::Managed => false,
    };
    !is_runtime && !DEPENDENCY_FOLDERS.iter().any(|folder| frame.path.contains(folder))
}

/// Whether the frame itself shows that it is the application's. Logback names the folder of loose
/// classes. .NET gives a file only with debug symbols, and published ones have paths below `/_/`.
fn is_built_locally(call: &Call<'_>) -> bool {
    let has_symbols = call.source.contains(":line ") && !call.source.contains(" in /_/");
    call.source.contains("[classes") || has_symbols && !is_library(call.function)
}

/// The start of a package that names its maker: `com.shop`, `io.github.ada` or `Shop`. Empty for a
/// class outside any package.
fn find_vendor(function: &str) -> &str {
    let class = function.rsplit_once('.').map_or("", |(class, _)| class);
    let package = class.rsplit_once('.').map_or("", |(package, _)| package);
    let mut parts = package.split('.');
    let first = parts.next().unwrap_or_default();
    let is_country = first.len() == 2 && first.starts_with(char::is_lowercase) && first != "rx";
    let is_domain = is_country || matches!(first, "com" | "org" | "net" | "dev" | "edu" | "gov");
    let count = match parts.next() {
        Some("github" | "gitlab" | "co" | "com" | "org" | "gov" | "ac") if is_domain => 3,
        Some(_) if is_domain => 2,
        _ => 1,
    };
    let end = package.match_indices('.').nth(count - 1).map_or(package.len(), |(dot, _)| dot);
    package.get(..end).unwrap_or(package)
}

fn is_library(function: &str) -> bool {
    let vendor = find_vendor(function);
    // A method without a class was generated, as .NET's `lambda_method` is.
    !function.contains('.')
        || LIBRARIES.contains(&vendor)
        || CLIENTS.contains(&vendor)
        || CONSUMERS.contains(&vendor)
}

fn is_client(function: &str) -> bool {
    CLIENTS.contains(&find_vendor(function))
        || CLIENT_PACKAGES.iter().any(|package| function.starts_with(package))
}

fn choose_vendor<'a>(chain: &Chain<'a>) -> Option<&'a str> {
    let mut seen = BTreeSet::new();
    let mut candidates = Vec::new();
    let mut with_main = None;
    let mut reflected = None;
    // From the outermost frame inwards, so that each vendor is met where it was entered.
    for exception in &chain.exceptions {
        let mut caller = "";
        for call in exception.calls.iter().rev().filter(|call| call.runtime == Runtime::Managed) {
            let caller = std::mem::replace(&mut caller, call.function);
            let vendor = find_vendor(call.function);
            if call.is_relay || is_library(call.function) {
                continue;
            }
            if is_built_locally(call) {
                return Some(vendor);
            }
            if seen.insert(vendor) && !is_client(caller) {
                candidates.push(vendor);
            }
            // A launcher may call the application's `main` from its own, so the innermost wins.
            if call.function.ends_with(".main") || call.function.ends_with(".Main") {
                with_main = Some(vendor);
            }
            let is_reflected = REFLECTION.iter().any(|start| caller.starts_with(start));
            if is_reflected && reflected.is_none() && candidates.contains(&vendor) {
                reflected = Some(vendor);
            }
        }
    }
    let only = if candidates.len() == 1 { candidates.pop() } else { None };
    with_main.or(reflected).or(only)
}

//! A real Elasticsearch on loopback that holds the log lines, run from the jars of Maven Central.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::Agent;

use crate::data::logs;
use crate::error::LabError;
use crate::port::Port;
use crate::process::{
    Log, Server, create_file, create_folder, file_equals, remove_folder, run, write_file,
};
use crate::{digest, http};

const SOURCES: [(&str, &str); 4] = [
    ("pom.xml", include_str!("../search/pom.xml")),
    ("LabNode.java", include_str!("../search/LabNode.java")),
    ("BundledPlugins.java", include_str!("../search/BundledPlugins.java")),
    ("GreetingPlugin.java", include_str!("../search/GreetingPlugin.java")),
];
const JDK_HINT: &str =
    "install a JDK 17 or newer, such as `apt-get install openjdk-17-jdk-headless`";
const MAVEN_HINT: &str = "install it with `apt-get install maven`";
/// The node is small and short-lived, so the optimizing compiler and a concurrent garbage collector
/// would cost more than they save.
const JVM_FLAGS: [&str; 4] =
    ["-Xms256m", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
/// How long the node may take to become ready: it starts in seconds on a quiet machine, in minutes
/// on a busy one.
const TIMEOUT: Duration = Duration::from_secs(300);
/// Lines sent in one request.
const BULK_LINES: usize = 2_000;

/// A running server. Dropping it stops the process.
#[derive(Debug)]
pub struct Search {
    /// Base URL, such as `http://127.0.0.1:40124`.
    pub url: String,
    _server: Server,
}

impl Search {
    /// Starts the search engine and loads the logs unless `folder` is up to date.
    ///
    /// The first start downloads about 60 MB from Maven Central into the user's cache.
    ///
    /// # Errors
    ///
    /// A JDK or Maven is missing, the download fails, the folder is not writable, the node is not
    /// ready within five minutes, or it rejects the logs.
    pub fn start(folder: &Path) -> Result<Self, LabError> {
        let documents = logs::lines().into_iter().map(|line| (line.index, line.document));
        Self::serve(folder, &logs::mappings(), &build_bulk_bodies(documents))
    }

    /// Serves the documents in `bulks`. `mappings` has an entry for each family of indices.
    pub(crate) fn serve(
        folder: &Path,
        mappings: &[(&str, Value)],
        bulks: &[String],
    ) -> Result<Self, LabError> {
        let program = compile()?;
        create_folder(folder)?;
        let log = Log::claim("the search engine", folder.join("search.log"))?;
        let (node, digest_file) = (folder.join("node"), folder.join("digest"));
        let digest = digest(bulks.iter().map(String::as_bytes));
        let loaded = file_equals(&digest_file, &digest) && node.is_dir();
        if !loaded {
            // The digest is cleared first and written last, so an interrupted load is repeated.
            write_file(&digest_file, "")?;
            remove_folder(&node)?;
        }
        create_folder(&node)?;

        // Check that the program exists; otherwise the shell's error would only appear in the log.
        run("checking the Java version", Command::new("java").arg("-version"), "java", JDK_HINT)?;
        let port = Port::reserve()?;
        let mut command = Command::new("java");
        command
            .args(JVM_FLAGS)
            .arg("-cp")
            .arg(format!("{0}/classes:{0}/jars/*", program.display()));
        command.arg("org.elasticsearch.node.LabNode").arg(port.to_string()).arg(&node);
        let mut server = Server::start("the search engine", &command, log)?;
        let (url, client) = (format!("http://127.0.0.1:{port}"), http::client());
        let health = format!("{url}/_cluster/health?wait_for_status=yellow&timeout=1s");
        server.wait_until(TIMEOUT, || http::is_ready(&client, &health))?;
        if !loaded {
            load(&client, &url, mappings, bulks)?;
            write_file(&digest_file, &digest)?;
        }
        Ok(Self { url, _server: server })
    }
}

/// Downloads the jars and compiles the launcher, once per source version. Returns the cache folder.
fn compile() -> Result<PathBuf, LabError> {
    let cache = cache_folder()?.join("inquest-lab");
    create_folder(&cache)?;
    let lock_path = cache.join("lock");
    let lock = create_file(&lock_path)?;
    // Prevents concurrent downloads. Closing the file releases the lock.
    lock.lock().map_err(|source| LabError::File { attempt: "lock", path: lock_path, source })?;
    let digest = digest(SOURCES.iter().map(|(_, text)| text.as_bytes()));
    let (program, digest_file) = (cache.join("search"), cache.join("search-digest"));
    if file_equals(&digest_file, &digest) && program.is_dir() {
        return Ok(program);
    }
    write_file(&digest_file, "")?;
    remove_folder(&program)?;
    let sources = program.join("sources");
    create_folder(&sources)?;
    for (name, text) in SOURCES {
        write_file(&sources.join(name), text)?;
    }
    let mut fetch = Command::new("mvn");
    fetch
        .args(["--quiet", "--batch-mode", "--file"])
        .arg(sources.join("pom.xml"))
        .arg("dependency:copy-dependencies");
    fetch.arg(format!("-DoutputDirectory={}", program.join("jars").display()));
    run("fetching the search engine with Maven", &mut fetch, "mvn", MAVEN_HINT)?;
    let mut javac = Command::new("javac");
    javac
        .arg("-d")
        .arg(program.join("classes"))
        .arg("-cp")
        .arg(format!("{}/jars/*", program.display()));
    javac.args(
        SOURCES
            .iter()
            .map(|(name, _)| sources.join(name))
            .filter(|path| path.extension().is_some_and(|end| end == "java")),
    );
    run("compiling the search engine's launcher", &mut javac, "javac", JDK_HINT)?;
    write_file(&digest_file, &digest)?;
    Ok(program)
}

#[expect(
    clippy::disallowed_methods,
    reason = "the cache location is the lab's only environment setting"
)]
pub(crate) fn cache_folder() -> Result<PathBuf, LabError> {
    let named =
        std::env::var_os("XDG_CACHE_HOME").filter(|path| !path.is_empty()).map(PathBuf::from);
    named
        .or_else(|| std::env::var_os("HOME").map(|home| Path::new(&home).join(".cache")))
        .ok_or(LabError::NoCache)
}

/// Builds the bulk request bodies from pairs of an index and a JSON document. Document IDs are
/// sequential within each index.
pub(crate) fn build_bulk_bodies(
    documents: impl Iterator<Item = (String, impl Display)>,
) -> Vec<String> {
    let mut numbers: BTreeMap<String, u32> = BTreeMap::new();
    let numbered = documents.map(|(index, document)| {
        let number = numbers.entry(index.clone()).and_modify(|number| *number += 1).or_insert(1);
        format!("{}\n{document}\n", json!({"index": {"_index": index, "_id": number.to_string()}}))
    });
    numbered.collect::<Vec<_>>().chunks(BULK_LINES).map(<[String]>::concat).collect()
}

fn load(
    client: &Agent,
    url: &str,
    mappings: &[(&str, Value)],
    bulks: &[String],
) -> Result<(), LabError> {
    for (family, mappings) in mappings {
        // Without refreshes during the load, an index has one segment, and `_doc` is the order of its lines.
        let settings =
            json!({"number_of_shards": 1, "number_of_replicas": 0, "refresh_interval": -1});
        let template = json!({
            "index_patterns": [format!("{family}-*")],
            "template": {"settings": settings, "mappings": mappings},
        });
        http::send(
            client,
            "PUT",
            &format!("{url}/_index_template/{family}"),
            &template.to_string(),
            "create the index template",
        )?;
    }
    for bulk in bulks {
        let bulk_url = format!("{url}/_bulk");
        let answer = http::send(client, "POST", &bulk_url, bulk, "load log lines")?;
        // A bulk request returns success even if individual documents are rejected.
        if let Some(reason) = first_bulk_error(&answer) {
            return Err(LabError::Request {
                attempt: "load log lines",
                url: bulk_url,
                answer: reason,
            });
        }
    }
    http::send(client, "POST", &format!("{url}/_flush"), "", "flush the indices")?;
    http::send(client, "POST", &format!("{url}/_refresh"), "", "refresh the indices")?;
    Ok(())
}

/// Returns the first document error in a bulk response.
fn first_bulk_error(answer: &str) -> Option<String> {
    let answer: Value = serde_json::from_str(answer)
        .unwrap_or_else(|problem| json!({"items": [{"index": {"error": problem.to_string()}}]}));
    let items = answer.get("items").and_then(Value::as_array)?;
    items
        .iter()
        .find_map(|item| item.pointer("/index/error"))
        .map(|error| format!("a log line was rejected: {error}"))
}

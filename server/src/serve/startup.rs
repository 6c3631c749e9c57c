//! Reads the configuration and builds the engine.

use super::{Flags, Options, ServeError};
use crate::demo::cluster::Cluster;
use crate::http::build_id;
use core_services::auth::Auth;
use engine::{Engine, Parts};
use playbooks::{Playbook, load_folder};
use scan::changes::{CustomEntries, DeclaredScopes};
use sources::Sources;
use sources::clock::Clock;
use sources::config::{AutomationConfig, Config, ConfigError, SignInConfig, SourceOptionsMap};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use store::coordination::Coordination;
use store::{Location, Storage, StoreError};

/// Everything that is validated before the store is opened.
pub(super) struct Settings {
    pub location: Location,
    pub automation: AutomationConfig,
    config: Config,
    source_options: SourceOptionsMap,
    sign_in: SignInConfig,
    custom_entries: CustomEntries,
    declared_scopes: DeclaredScopes,
    playbook_folder: PathBuf,
    max_file_mib: Option<u32>,
    demo: bool,
}

pub(super) struct Started {
    pub engine: Engine,
    /// `None` outside the demo.
    pub cluster: Option<Arc<Cluster>>,
}

impl Settings {
    pub fn load(options: &Options, flags: Flags) -> Result<Self, ServeError> {
        if options.demo && !options.listen.ip().is_loopback() {
            return Err(ServeError::DemoInPublic(options.listen));
        }
        let file = options.config.as_deref();
        let (config, source_options) = match file {
            Some(file) => Config::load_with_options(file)?,
            None => {
                let origin = "the command line".as_ref();
                Config::parse_with_options(&flags.default_config, origin, &|_| None)?
            }
        };
        Ok(Self {
            location: flags.location.unwrap_or_else(|| Location::folder(&options.data)),
            automation: file.map(AutomationConfig::load).transpose()?.unwrap_or_default(),
            config,
            source_options,
            sign_in: file.map(SignInConfig::load).transpose()?.unwrap_or_default(),
            custom_entries: file.map(load_custom_entries).transpose()?.unwrap_or_default(),
            declared_scopes: file.map(load_declared_scopes).transpose()?.unwrap_or_default(),
            playbook_folder: options.data.join("playbooks"),
            max_file_mib: flags.max_file_mib,
            demo: options.demo,
        })
    }

    pub async fn start_engine(
        &self,
        storage: &Storage,
        address: SocketAddr,
    ) -> Result<Started, ServeError> {
        let clock = self.choose_clock(storage).await?;
        let cluster = self.start_cluster(&clock).await?;
        let sources = self.build_sources(cluster.as_deref(), &clock)?;
        let parts = self.build_parts(storage, address, clock, sources);
        let playbooks = self.load_playbooks()?;
        let traps = self.load_traps()?;
        let engine = Engine::with_coordination(parts, Coordination::join(storage).await?);
        engine.analyzer.set_playbooks(playbooks);
        engine.traps.add_traps(traps);
        engine.queries.set_custom_entries(self.custom_entries.clone());
        engine.analyses.set_declared_scopes(self.declared_scopes.clone());
        if let Some(limit) = self.max_file_mib {
            engine.files.set_max_file_mib(limit);
        }
        engine.audit.record_start(&self.config.digest).await.map_err(|error| {
            StoreError::Folder {
                attempted: "record the server start in",
                path: self.location.to_string().into(),
                source: io::Error::other(error),
            }
        })?;
        if self.demo {
            crate::demo::prepare(&engine).await.map_err(ServeError::Demo)?;
        }
        Ok(Started { engine, cluster })
    }

    async fn choose_clock(&self, storage: &Storage) -> Result<Clock, ServeError> {
        // Real sources need the real time.
        if !self.demo || !self.config.sources.is_empty() {
            return Ok(Clock::system());
        }
        let clock = crate::demo::clock(storage.ledgers().as_ref()).await;
        clock.map_err(|error| ServeError::Demo(error.to_string()))
    }

    async fn start_cluster(&self, clock: &Clock) -> Result<Option<Arc<Cluster>>, ServeError> {
        if !self.demo {
            return Ok(None);
        }
        let cluster = Cluster::start(clock.clone()).await.map_err(|error| {
            ServeError::Demo(format!("the simulated cluster cannot listen on loopback: {error}"))
        })?;
        Ok(Some(Arc::new(cluster)))
    }

    fn build_parts(
        &self,
        storage: &Storage,
        address: SocketAddr,
        clock: Clock,
        sources: Sources,
    ) -> Parts {
        sources.use_folder(&self.playbook_folder.with_file_name("sources"));
        Parts {
            auth: Auth::new(storage.people()).with_config(self.sign_in.clone()),
            store: storage.ledgers(),
            bodies: storage.blobs(),
            sources,
            clock,
            build: build_id(),
            public_url: self.config.public_url.as_ref().map_or_else(
                || format!("http://{address}"),
                |url| url.as_str().trim_end_matches('/').to_owned(),
            ),
            demo: self.demo,
        }
    }

    fn build_sources(
        &self,
        cluster: Option<&Cluster>,
        clock: &Clock,
    ) -> Result<Sources, ServeError> {
        let mut sources = self.config.sources.clone();
        let mut options = self.source_options.clone();
        if let Some(cluster) = cluster {
            let of_demo = crate::demo::configure_sources(cluster, &mut options)
                .map_err(|error| ServeError::Demo(error.to_string()))?;
            for source in of_demo {
                // With a shared name, the demo's queries would be sent to a real source.
                if sources.iter().any(|other| other.name == source.name) {
                    return Err(ServeError::NameOfDemo(source.name));
                }
                sources.push(source);
            }
        }
        Ok(Sources::with_options(&sources, &options, clock.clone())?)
    }

    fn load_traps(&self) -> Result<Vec<traps::Trap>, StoreError> {
        let path = self.playbook_folder.with_file_name("traps");
        traps::load_folder(&path).map_err(|error| StoreError::Folder {
            attempted: "load the traps in",
            path,
            source: io::Error::other(error),
        })
    }

    fn load_playbooks(&self) -> Result<Vec<Playbook>, StoreError> {
        load_folder(&self.playbook_folder).map_err(|error| StoreError::Folder {
            attempted: "load the playbooks in",
            path: self.playbook_folder.clone(),
            source: io::Error::other(error),
        })
    }
}

/// Reads the entries that a configuration file adds to the catalog of instrumentation.
pub(crate) fn load_custom_entries(path: &Path) -> Result<CustomEntries, ConfigError> {
    let text = std::fs::read_to_string(path)
        .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
    let file = path.file_name().unwrap_or_default().to_string_lossy();
    CustomEntries::parse(&file, &text).map_err(|error| ConfigError::Syntax {
        file: error.file,
        message: format!("{}: {}", error.place, error.cause),
    })
}

pub(crate) fn load_declared_scopes(path: &Path) -> Result<DeclaredScopes, ConfigError> {
    let text = std::fs::read_to_string(path)
        .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
    let file = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    DeclaredScopes::parse(&text).map_err(|message| ConfigError::Syntax { file, message })
}

pub(super) async fn announce(engine: &Engine, address: SocketAddr, location: &Location) {
    // Scripts parse this line to find the port.
    println!("listening on http://{address}, data in {location}");
    match engine.accounts.create_setup_link().await {
        // A script may close the pipe after the first line, which would make `println!` panic.
        Ok(Some(link)) => drop(writeln!(
            io::stdout(),
            "Create the administrator account (the link works once): {link}"
        )),
        Ok(None) => {}
        Err(error) => {
            tracing::error!(%error, "could not create the setup link; use `inquest user add --admin`")
        }
    }
    // The basic tests build the scripts and styles without the wasm.
    if !assets::Site::iter().any(|name| name.ends_with(".wasm")) {
        tracing::warn!(
            "the pages need their browser code; stop the server and run `cargo xtask run` for the \
             demo, or run `cargo xtask site` and start the server again"
        );
    }
    tracing::info!(%address, data = %location, "listening");
}

//! The tiers and groups of `cargo xtask test`, and what each needs.

use std::time::Duration;

use crate::programs::{
    ALERTMANAGER, BUILDAH, CHROMIUM, DEBOOTSTRAP, FAKETIME, GIT, JDK, MAVEN, NGINX, NSENTER,
    NSPAWN, OPENSSL, PGBOUNCER, POSTGRES, PROMETHEUS, PROMTOOL, PYFLAKES, PYTHON, PYTHON_VENV,
    Program, VALGRIND, VICTORIA_METRICS,
};
use crate::step::Failure;

/// The groups that run together.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tier {
    /// Needs only the compilers, Node.js and git.
    Basic,
    /// With the basic tier, what every change must pass.
    System,
    /// What only a release must pass.
    Release,
}

impl Tier {
    pub const ALL: [Self; 3] = [Self::Basic, Self::System, Self::Release];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Basic => "basic",
            Self::System => "system",
            Self::Release => "release",
        }
    }

    pub fn list_groups(self) -> Vec<Group> {
        use Group::*;
        match self {
            Self::Basic => vec![Unit, Rules, Api],
            Self::System => vec![Fmt, Js, Clippy, Compat, Servers, Browser, Postgres, Lab],
            Self::Release => {
                vec![Site, Browser, Sweeps, Doc, Pure, Stress, Clients, Kafka, Counts, Package]
            }
        }
    }
}

/// One group of checks, which can be run alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Group {
    Unit,
    Rules,
    Api,
    Fmt,
    Js,
    Clippy,
    Compat,
    Servers,
    Browser,
    Postgres,
    Lab,
    Sweeps,
    Site,
    Doc,
    Pure,
    Stress,
    Clients,
    Kafka,
    Counts,
    Package,
}

impl Group {
    pub const ALL: [Self; 20] = [
        Self::Unit,
        Self::Rules,
        Self::Api,
        Self::Fmt,
        Self::Js,
        Self::Clippy,
        Self::Compat,
        Self::Servers,
        Self::Browser,
        Self::Postgres,
        Self::Lab,
        Self::Sweeps,
        Self::Site,
        Self::Doc,
        Self::Pure,
        Self::Stress,
        Self::Clients,
        Self::Kafka,
        Self::Counts,
        Self::Package,
    ];

    /// The name on the command line.
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// What the group checks.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Unit => "the Rust tests that need no other server",
            Self::Rules => "the project's rules",
            Self::Api => "REST, MCP, forms and the command line, on recorded responses",
            Self::Fmt => "formatting",
            Self::Js => "ESLint, the TypeScript checker and Pyflakes",
            Self::Clippy => "Clippy, for the server and the browser",
            Self::Compat => "the stored data of each release, and what the manual documents",
            Self::Servers => "real Prometheus, PostgreSQL and nginx; crashes and full disks",
            Self::Browser => "the main path of each page, in Chromium",
            Self::Postgres => "storage and the main job again, on PostgreSQL",
            Self::Lab => "an investigation of each recording, on real Prometheus and Elasticsearch",
            Self::Sweeps => "the repeats and exhaustive sweeps that the other groups leave out",
            Self::Site => "the shipped wasm and its size budget; browser tests then use it",
            Self::Doc => "rustdoc",
            Self::Pure => "`evidence` and `ledger` with all features compile for the browser",
            Self::Stress => "load, the largest inputs and repeated crashes",
            Self::Clients => "API fuzzing and the SDKs of agents",
            Self::Kafka => "the wall during a crash and an election in a real Kafka cluster",
            Self::Counts => "the instruction counts of the hot paths",
            Self::Package => "the Debian package and its sandbox, under systemd; needs root",
        }
    }

    /// A job that takes longer than this has hung. It is several times what the slowest job of the
    /// group takes on two slow, busy cores.
    pub fn time_limit(self) -> Duration {
        use Group::*;
        Duration::from_mins(match self {
            Unit | Rules | Api | Fmt | Js | Compat | Servers | Browser | Postgres | Lab => 10,
            Sweeps | Site | Stress | Clients | Kafka | Counts | Package => 30,
            // These may have to compile every dependency first.
            Clippy | Doc | Pure => 45,
        })
    }

    /// The programs that the group starts, besides the compilers and Node.js.
    pub fn list_programs(self) -> &'static [Program] {
        match self {
            Self::Fmt | Self::Clippy | Self::Doc | Self::Pure => &[],
            Self::Unit | Self::Rules | Self::Api => &[GIT],
            Self::Js => &[GIT, PYFLAKES],
            Self::Compat => &[GIT, PYTHON, POSTGRES],
            Self::Servers => &[
                GIT,
                PYTHON,
                PROMETHEUS,
                PROMTOOL,
                VICTORIA_METRICS,
                ALERTMANAGER,
                POSTGRES,
                PGBOUNCER,
                NGINX,
                OPENSSL,
                FAKETIME,
            ],
            Self::Browser => {
                &[CHROMIUM, GIT, PYTHON, PROMETHEUS, PROMTOOL, POSTGRES, NGINX, OPENSSL, FAKETIME]
            }
            Self::Postgres => &[CHROMIUM, PROMETHEUS, POSTGRES],
            Self::Lab => &[CHROMIUM, GIT, PYTHON, FAKETIME, PROMETHEUS, PROMTOOL, JDK, MAVEN],
            Self::Sweeps => &[
                ALERTMANAGER,
                CHROMIUM,
                FAKETIME,
                GIT,
                JDK,
                MAVEN,
                NGINX,
                OPENSSL,
                PGBOUNCER,
                POSTGRES,
                PROMETHEUS,
                PROMTOOL,
                PYTHON,
                VICTORIA_METRICS,
            ],
            Self::Site => &[CHROMIUM],
            Self::Stress => {
                &[GIT, PYTHON, PYTHON_VENV, POSTGRES, NGINX, PROMETHEUS, PROMTOOL, FAKETIME]
            }
            Self::Clients => &[PROMETHEUS, PYTHON_VENV],
            Self::Kafka => &[CHROMIUM, PROMETHEUS, JDK, MAVEN],
            Self::Counts => &[PROMETHEUS, VALGRIND, FAKETIME],
            Self::Package => &[DEBOOTSTRAP, NSPAWN, NSENTER, BUILDAH],
        }
    }
}

/// The groups that the names of tiers and groups stand for, each once.
pub fn select(names: &[&str]) -> Result<Vec<Group>, Failure> {
    let mut named = Vec::new();
    for name in names {
        named.extend(expand(name).ok_or_else(|| {
            Failure::new(
                "read the arguments of `cargo xtask test`",
                format!("{name} is neither a tier nor a group"),
                format!("use these names:\n\n{}", describe_tiers()),
            )
        })?);
    }
    Ok(Group::ALL.into_iter().filter(|group| named.contains(group)).collect())
}

fn expand(name: &str) -> Option<Vec<Group>> {
    if let Some(tier) = Tier::ALL.into_iter().find(|tier| tier.name() == name) {
        return Some(tier.list_groups());
    }
    Group::ALL.into_iter().find(|group| group.name() == name).map(|group| vec![group])
}

/// Lists each tier with its groups.
pub fn describe_tiers() -> String {
    Tier::ALL.map(|tier| describe_groups(tier, &tier.list_groups())).concat()
}

/// Lists some of a tier's groups under its command.
pub fn describe_groups(tier: Tier, groups: &[Group]) -> String {
    let lines =
        groups.iter().map(|group| format!("    {:<10}{}\n", group.name(), group.describe()));
    format!("  cargo xtask test {}\n{}", tier.name(), lines.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_three_tiers_cover_every_group() {
        assert_eq!(select(&["release", "system", "basic"]).unwrap(), Group::ALL);
    }

    #[test]
    fn the_basic_tier_needs_no_program_but_git() {
        for group in Tier::Basic.list_groups() {
            assert!(group.list_programs() == [GIT], "{group:?}");
        }
    }

    #[test]
    fn an_unknown_name_is_refused_with_the_names_that_exist() {
        let failure = select(&["units"]).unwrap_err().to_string();
        assert!(
            failure.contains("units is neither") && failure.contains("    unit  "),
            "{failure}"
        );
    }
}

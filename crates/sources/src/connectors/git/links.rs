//! Links to the pages of GitHub, GitLab and Gitea.

use crate::config::{ConfigError, SourceConfig, SourceKeys};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::fmt;
use url::Url;

const PATH: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

/// Hosts whose pages are at the clone URL, so they need no `ui_url`.
const PUBLIC_HOSTS: [&str; 3] = ["github.com", "gitlab.com", "codeberg.org"];

#[derive(Debug)]
struct Style {
    name: &'static str,
    /// Parts of a host name that suggest this style.
    hosts: &'static [&'static str],
    commit: &'static str,
    file: &'static str,
}

static STYLES: [Style; 3] = [
    Style { name: "github", hosts: &["github"], commit: "commit", file: "blob" },
    Style { name: "gitlab", hosts: &["gitlab"], commit: "-/commit", file: "-/blob" },
    Style {
        name: "gitea",
        hosts: &["gitea", "forgejo", "codeberg"],
        commit: "commit",
        file: "src/commit",
    },
];

/// A repository's pages.
#[derive(Debug)]
pub(super) struct Site {
    style: &'static Style,
    base: String,
}

impl Site {
    pub fn configure(
        keys: &SourceKeys<'_>,
        config: &SourceConfig,
        address: &str,
    ) -> Result<Option<Self>, ConfigError> {
        let is_public = |url: &Url| {
            url.scheme() == "https" && url.host_str().is_some_and(|own| PUBLIC_HOSTS.contains(&own))
        };
        let public = || Url::parse(address.trim_end_matches(".git")).ok().filter(is_public);
        let Some(url) = config.ui_urls.first().cloned().or_else(public) else { return Ok(None) };
        let host = url.host_str().unwrap_or_default();
        let style = match keys.get::<String>("ui_style")? {
            Some(name) => STYLES.iter().find(|style| style.name == name),
            None => (STYLES.iter().find(|style| style.hosts.iter().any(|own| host.contains(own))))
                .or(STYLES.first()),
        };
        let style =
            style.ok_or_else(|| keys.invalid("ui_style", "must be github, gitlab or gitea"))?;
        Ok(Some(Self { style, base: url.as_str().trim_end_matches('/').to_owned() }))
    }

    /// Reads the [`Display`](fmt::Display) form, which an imported incident may have forged.
    pub fn parse(text: &str) -> Option<Self> {
        let (name, base) = text.split_once(' ')?;
        let style = STYLES.iter().find(|style| style.name == name)?;
        (base.starts_with("https://") || base.starts_with("http://"))
            .then(|| Self { style, base: base.to_owned() })
    }

    pub(crate) fn link_commit(&self, commit: &str) -> String {
        format!("{}/{}/{commit}", self.base, self.style.commit)
    }

    pub(crate) fn link_file(&self, commit: &str, path: &str) -> String {
        format!("{}/{}/{commit}/{}", self.base, self.style.file, utf8_percent_encode(path, PATH))
    }
}

impl fmt::Display for Site {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.style.name, self.base)
    }
}

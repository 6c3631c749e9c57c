//! What a source says about itself, without secrets.

use crate::Source;
use crate::config::{Connection, POINTS_LIMIT, WINDOW_LIMIT};
use crate::connectors::{Descriptor, Language};

impl Source {
    /// Its connector's languages, whether or not its server [accepts](Self::accepts) them.
    pub fn descriptor(&self) -> &Descriptor {
        &self.config.descriptor
    }

    /// `true` until its server has turned out not to accept the language.
    pub fn accepts(&self, language: &Language) -> bool {
        self.unsupported_languages.get().is_none_or(|keys| !keys.contains(&language.key))
    }

    /// The base URL. Empty for a recording, and for a source that is not reached by HTTP.
    pub fn address(&self) -> String {
        match &self.config.reach {
            Connection::Live(live) if self.connector.uses_http() => live.url.to_string(),
            _ => String::new(),
        }
    }

    /// The default date field. Empty unless the source searches documents.
    pub fn time_field(&self) -> &str {
        &self.config.time_field
    }

    /// The label and formatted value of each limit that applies now.
    pub fn list_limits(&self) -> Vec<(String, String)> {
        let mut limits = self.describe_limits();
        if !self.connector.uses_windows() {
            limits.retain(|(label, _)| ![WINDOW_LIMIT, POINTS_LIMIT].contains(&label.as_str()));
        }
        limits.extend(self.client.describe_limits());
        if let Some(end) = self.recorded_until() {
            limits.push(("recorded until".to_owned(), format!("{} UTC", end.day_time())));
        }
        limits
    }
}

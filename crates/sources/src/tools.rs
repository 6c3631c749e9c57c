//! The tools of a source whose queries are tool calls.

use crate::{Source, Sources};
use evidence::query::mcp::ToolDescription;
use evidence::reading::Reason;

/// What a server offers. All of it is untrusted text.
#[derive(Clone, Debug, Default)]
pub struct ToolList {
    /// The allowed tools that the server has, in the order of the configuration.
    pub allowed: Vec<ToolDescription>,
    /// The tools that cannot be called. Only for whoever writes the configuration.
    pub other_names: Vec<String>,
}

impl Source {
    /// The tools that the configuration allows. Empty for a source without tools.
    pub fn allowed_tools(&self) -> &[String] {
        self.client.allowed_tools()
    }
}

impl Sources {
    /// Lists a source's tools, cached for 60 s. A busy or stressed source returns its last list.
    ///
    /// # Errors
    /// If the source is failing, or is busy or stressed and has no list yet.
    pub async fn list_tools(&self, source: &str) -> Result<ToolList, Reason> {
        let target = self.target(source).map_err(|refused| refused.reason)?;
        target.client.list_tools(target).await
    }

    /// The [allowed](ToolList::allowed) part of [`list_tools`](Self::list_tools).
    ///
    /// # Errors
    /// As for `list_tools`.
    pub async fn describe_tools(&self, source: &str) -> Result<Vec<ToolDescription>, Reason> {
        Ok(self.list_tools(source).await?.allowed)
    }
}

//! A syntax tree that is the same for all query languages.

use crate::syntax;
use evidence::query::{MAX_QUERY_CHARS, QuerySpec};
use serde::Deserialize;
use serde::de::value::{Error as NameError, StrDeserializer};
use std::ops::Range;
use std::str::FromStr;

/// Larger queries are not checked, because matching can take quadratic time.
pub(crate) const MAX_NODES: usize = 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Language {
    #[default]
    Promql,
    Lucene,
    Kql,
    Dsl,
    Esql,
}

impl Language {
    /// The name in catalogs and query forms.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Promql => "promql",
            Self::Lucene => "lucene",
            Self::Kql => "kql",
            Self::Dsl => "dsl",
            Self::Esql => "esql",
        }
    }
}

impl FromStr for Language {
    type Err = NameError;

    fn from_str(name: &str) -> Result<Self, NameError> {
        Self::deserialize(StrDeserializer::new(name))
    }
}

/// What a condition can test. `docs/reference/playbooks.md` describes each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Attribute {
    Text,
    Language,
    Operator,
    Value,
    // PromQL
    Metric,
    Matcher,
    Label,
    Range,
    Modifiers,
    Step,
    Coverage,
    Points,
    Function,
    Aggregation,
    Grouping,
    GroupLabel,
    Argument,
    Left,
    Right,
    Number,
    Returned,
    // Searches
    Clause,
    Field,
    Prefix,
    Negated,
    Adjacent,
    Key,
    Command,
}

impl FromStr for Attribute {
    type Err = NameError;

    fn from_str(name: &str) -> Result<Self, NameError> {
        Self::deserialize(StrDeserializer::new(name))
    }
}

#[derive(Debug)]
pub(crate) struct NodeData {
    pub parent: Option<usize>,
    pub span: Range<usize>,
    /// Differs from the tree's for a query string inside Query DSL.
    pub language: Language,
    pub attributes: Vec<(Attribute, String)>,
}

/// A parsed query.
#[derive(Debug)]
pub struct Tree {
    pub(crate) language: Language,
    /// What the spans refer to. PromQL and JSON are reformatted, as their parsers report no spans.
    pub(crate) text: String,
    pub(crate) step_secs: Option<u32>,
    /// In preorder.
    pub(crate) nodes: Vec<NodeData>,
}

impl Tree {
    /// Returns `None` for text that is invalid or too large. `step_secs` is that of a range query.
    pub fn parse(language: Language, text: &str, step_secs: Option<u32>) -> Option<Self> {
        if text.chars().count() > MAX_QUERY_CHARS {
            return None;
        }
        let mut tree = Self { step_secs, ..Self::new(language) };
        match language {
            Language::Promql => syntax::promql::parse(&mut tree, text)?,
            Language::Lucene | Language::Kql => syntax::terms::parse(&mut tree, text, None, false)?,
            Language::Dsl => syntax::dsl::parse(&mut tree, text)?,
            Language::Esql => syntax::esql::parse(&mut tree, text),
        }
        (tree.nodes.len() <= MAX_NODES).then_some(tree)
    }

    pub fn from_query(query: &QuerySpec) -> Option<Self> {
        let (language, step_secs) = match query {
            QuerySpec::PromqlRange { step_secs, .. } => (Language::Promql, Some(*step_secs)),
            QuerySpec::PromqlInstant { .. } => (Language::Promql, None),
            QuerySpec::QueryString { .. } => (Language::Lucene, None),
            QuerySpec::QueryDsl { .. } if query.kql().is_some() => (Language::Kql, None),
            QuerySpec::QueryDsl { .. } => (Language::Dsl, None),
            QuerySpec::Esql { .. } => (Language::Esql, None),
            QuerySpec::Statement(_) => return None,
        };
        Self::parse(language, &query.entered_text(), step_secs)
    }

    pub(crate) fn new(language: Language) -> Self {
        Self { language, text: String::new(), step_secs: None, nodes: Vec::new() }
    }

    /// Starts a node at the end of the text, and returns its index.
    pub(crate) fn open(&mut self, parent: Option<usize>) -> usize {
        let span = self.text.len()..self.text.len();
        self.nodes.push(NodeData { parent, span, language: self.language, attributes: Vec::new() });
        self.nodes.len() - 1
    }

    pub(crate) fn write(&mut self, text: &str) {
        self.text.push_str(text);
    }

    /// Ends a node at the end of the text.
    pub(crate) fn close(&mut self, index: usize) {
        if let Some(node) = self.nodes.get_mut(index) {
            node.span.end = self.text.len();
        }
    }

    /// Adds a value. An attribute can have several.
    pub(crate) fn set(&mut self, index: usize, attribute: Attribute, value: impl ToString) {
        if let Some(node) = self.nodes.get_mut(index) {
            node.attributes.push((attribute, value.to_string()));
        }
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = Node<'_>> {
        (0..).map_while(|index| self.node(index))
    }

    fn node(&self, index: usize) -> Option<Node<'_>> {
        self.nodes.get(index).map(|data| Node { tree: self, index, data })
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Node<'a> {
    pub tree: &'a Tree,
    pub data: &'a NodeData,
    pub index: usize,
}

impl<'a> Node<'a> {
    pub fn text(self) -> &'a str {
        self.tree.text.get(self.data.span.clone()).unwrap_or_default()
    }

    pub fn values(self, attribute: Attribute) -> impl Iterator<Item = &'a str> {
        let stored = self.data.attributes.iter().filter(move |(name, _)| *name == attribute);
        let implied = match attribute {
            Attribute::Text if !self.is_embedded() => Some(self.text()),
            Attribute::Language => Some(self.data.language.as_str()),
            _ => None,
        };
        stored.map(|(_, value)| value.as_str()).chain(implied)
    }

    pub fn get(self, attribute: Attribute) -> Option<&'a str> {
        self.values(attribute).next()
    }

    pub fn has(self, attribute: Attribute) -> bool {
        self.get(attribute).is_some()
    }

    /// Whether the node lies inside a JSON string.
    pub(crate) fn is_embedded(self) -> bool {
        self.data.language != self.tree.language
    }

    pub fn parent(self) -> Option<Self> {
        self.tree.node(self.data.parent?)
    }

    pub(crate) fn ancestors(self) -> impl Iterator<Item = Self> {
        std::iter::successors(self.parent(), |node| node.parent())
    }

    pub(crate) fn descendants(self) -> impl Iterator<Item = Self> {
        let later = (self.index + 1..).map_while(move |index| self.tree.node(index));
        later.take_while(move |node| node.data.parent >= Some(self.index))
    }

    pub fn children(self) -> impl Iterator<Item = Self> {
        self.descendants().filter(move |node| node.data.parent == Some(self.index))
    }

    pub fn previous(self) -> Option<Self> {
        self.find_sibling((0..self.index).rev())
    }

    pub fn next(self) -> Option<Self> {
        self.find_sibling(self.index + 1..)
    }

    fn find_sibling(self, indices: impl Iterator<Item = usize>) -> Option<Self> {
        let mut nodes = indices.map_while(|index| self.tree.node(index));
        nodes.find(|node| node.data.parent == self.data.parent)
    }
}

//! The causes of an empty result.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    UnknownMetric,
    Matcher,
    NoSamples,
    OutsideRetention,
    Comparison,
    LabelMismatch,
    MissingBucketLabel,
    RangeTooShort,
    UnknownIndex,
    UnknownField,
    NotIndexed,
    TextVersusKeyword,
    IgnoreAbove,
    SplitByAnalyzer,
    LetterCase,
    QuotedWildcard,
    EqualsSign,
    WrongTimeField,
    NoLongerEmpty,
    /// The query reads existing data, and none of it matches.
    NoFault,
    /// A probe failed, was not permitted, or proved nothing.
    Unknown,
}

impl Cause {
    /// The stored name.
    pub fn code(self) -> &'static str {
        self.names().0
    }

    pub fn title(self) -> &'static str {
        self.names().1
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::UnknownMetric => ("unknown_metric", "Unknown metric"),
            Self::Matcher => ("matcher", "A label matcher removes every series"),
            Self::NoSamples => ("no_samples", "No data in this time range"),
            Self::OutsideRetention => ("outside_retention", "Outside retention"),
            Self::Comparison => ("comparison", "Filtered out by a comparison"),
            Self::LabelMismatch => ("label_mismatch", "The two sides do not match"),
            Self::MissingBucketLabel => ("missing_bucket_label", "Bucket label dropped"),
            Self::RangeTooShort => ("range_too_short", "Range too short"),
            Self::UnknownIndex => ("unknown_index", "Unknown index"),
            Self::UnknownField => ("unknown_field", "Wrong or unknown field"),
            Self::NotIndexed => ("not_indexed", "Values not indexed"),
            Self::TextVersusKeyword => ("text_versus_keyword", "Text versus keyword"),
            Self::IgnoreAbove => ("ignore_above", "Value longer than ignore_above"),
            Self::SplitByAnalyzer => ("split_by_analyzer", "Term split by the analyzer"),
            Self::LetterCase => ("letter_case", "Different letter case"),
            Self::QuotedWildcard => ("quoted_wildcard", "Wildcard taken literally"),
            Self::EqualsSign => ("equals_sign", "Equals sign instead of a colon"),
            Self::WrongTimeField => ("wrong_time_field", "Wrong time field"),
            Self::NoLongerEmpty => ("no_longer_empty", "No longer empty"),
            Self::NoFault => ("no_fault", "No fault found"),
            Self::Unknown => ("unknown", "Cause unknown"),
        }
    }
}

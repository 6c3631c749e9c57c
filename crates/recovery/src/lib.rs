//! Follows metrics through an incident.
//!
//! | Module | Answers |
//! |---|---|
//! | [`assessment`] | Does the metric fail now, and did an action help? |
//! | [`episodes`] | When did an alert rule hold, in the incident and before it? |
//! | [`episode_comparison`] | Which series moved during those episodes? |
//! | [`result_comparison`] | How do two results of one query differ? |

pub mod assessment;
pub mod episode_comparison;
pub mod episodes;
pub mod result_comparison;

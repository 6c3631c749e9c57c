//! Joins the service traits, each of which is implemented beside the code that it calls.

use crate::Engine;
use crate::requests::zones::zone;
use api::administration::Administration;
use api::alerts::Alerts;
use api::analyses::Analyses;
use api::credentials::Credentials;
use api::explore::Explorer;
use api::files::Files;
use api::numbers::Numbers;
use api::related::Related;
use api::scope::Scopes;
use api::services::Services;
use evidence::time::{Micros, Zone};
use std::sync::Arc;

impl Engine {
    /// The engine as pages and server functions use it.
    // Inlining would compile the services again in the calling crate.
    #[inline(never)]
    pub fn to_services(&self) -> Arc<dyn Services> {
        Arc::new(self.clone())
    }
}

impl Services for Engine {
    fn now(&self) -> Micros {
        self.clock.now()
    }

    fn find_zone(&self, name: &str, around: Micros) -> Option<Zone> {
        zone(name, around)
    }

    fn alerts(&self) -> &dyn Alerts {
        self
    }

    fn analyses(&self) -> &dyn Analyses {
        self
    }

    fn credentials(&self) -> &dyn Credentials {
        self
    }

    fn explorer(&self) -> &dyn Explorer {
        self
    }

    fn files(&self) -> &dyn Files {
        self
    }

    fn numbers(&self) -> &dyn Numbers {
        self
    }

    fn scopes(&self) -> &dyn Scopes {
        self
    }

    fn related(&self) -> &dyn Related {
        self
    }

    fn administration(&self) -> &dyn Administration {
        self
    }

    fn uses_https(&self) -> bool {
        self.public_url.starts_with("https://")
    }
}

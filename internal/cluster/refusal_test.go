package cluster_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/cluster"
)

func TestRefusalOf(t *testing.T) {
	answer := func(code int32, message string) error {
		return fmt.Errorf("cannot create Pod a: %w", &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: message}})
	}
	cases := map[string]struct {
		err  error
		want cluster.Refusal
	}{
		"Success":    {nil, cluster.NoRefusal},
		"OnlyWords":  {errors.New("exceeded quota"), cluster.NoRefusal},
		"Overloaded": {answer(http.StatusInternalServerError, "etcd has no leader"), cluster.NoRefusal},
		"RBAC":       {answer(http.StatusForbidden, `pods is forbidden: User "ann" cannot create resource "pods" in API group ""`), cluster.NoPermission},
		"Quota":      {answer(http.StatusForbidden, `pods "a" is forbidden: exceeded quota: few`), cluster.OverQuota},
		"Policy":     {answer(http.StatusForbidden, `pods "a" is forbidden: violates PodSecurity`), cluster.Rejected},
		"Invalid":    {answer(http.StatusUnprocessableEntity, `Pod "a" is invalid`), cluster.Rejected},
		"Webhook":    {answer(http.StatusConflict, `admission webhook "a" denied the request`), cluster.Rejected},
		"WrongType":  {answer(http.StatusInternalServerError, "failed to create typed patch object"), cluster.Rejected},
	}
	for name, tc := range cases {
		if got := cluster.RefusalOf(tc.err); got != tc.want {
			t.Errorf("%s: RefusalOf(%v): want %d, got %d", name, tc.err, tc.want, got)
		}
	}
}

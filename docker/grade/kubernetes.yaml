# A class in eight parts, as an Indexed Job: kubectl apply -f kubernetes.yaml
# The claim "class" holds submissions/, and all pods can write to it. When the job is complete:
#   dlab grade --merge part.* --out grades/
apiVersion: batch/v1
kind: Job
metadata:
  name: dlab-grade
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  template:
    spec:
      restartPolicy: OnFailure # a part goes on where it was
      automountServiceAccountToken: false
      containers:
        - name: grade
          image: dlab # docker/lab/Dockerfile, by its name in your registry
          workingDir: /class
          command: [sh, -c]
          args:
            - >-
              dlab grade submissions/ --labs raft --jobs 1 --seed "$SEED"
              --shard "$((JOB_COMPLETION_INDEX + 1))/8" --out "part.$JOB_COMPLETION_INDEX"
          env:
            - name: SEED # the same for all parts: kubectl create secret generic dlab --from-literal=seed=$SRANDOM
              valueFrom: {secretKeyRef: {name: dlab, key: seed}}
          resources:
            requests: {cpu: "1", memory: 2Gi}
          volumeMounts:
            - {name: class, mountPath: /class}
      volumes:
        - name: class
          persistentVolumeClaim: {claimName: class}
